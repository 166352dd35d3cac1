# Makes the schema and the tables of the manual from the rows of the keys: ./dev reference.
add_executable(scrimplb-reference main.cc schema.cc tables.cc)
target_link_libraries(scrimplb-reference PRIVATE scrimp_app_config)
scrimp_precompiled(scrimplb-reference asio)
